package io.membership.shop;

import java.sql.SQLException;

import org.h2.tools.Server;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Offers the caller's in-memory database to the other instances.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "spring.application.name", havingValue = "caller")
class Database {

	@Bean(destroyMethod = "stop")
	Server databaseServer(JdbcTemplate jdbc, @Value("${shop.database-port}") String port) throws SQLException {
		jdbc.execute("CREATE TABLE billing (trigger_second BIGINT NOT NULL)");
		return Server.createTcpServer("-tcpPort", port, "-tcpAllowOthers").start();
	}

}
