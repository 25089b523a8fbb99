package io.membership.spring.boot.autoconfigure.jdbc;

import java.time.Clock;
import java.util.LinkedHashSet;
import java.util.Set;

import javax.sql.DataSource;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.ConditionalOnMembershipSwitch;
import io.membership.spring.boot.autoconfigure.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipProperties;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for seeds from the application's
 * database.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class)
@ConditionalOnBean(Membership.class)
@ConditionalOnMembershipSwitch(name = "membership.jdbc.enabled")
public final class MembershipJdbcAutoConfiguration {

	/**
	 * Reads and writes the table.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DatabaseDriver.class)
	@EnableConfigurationProperties({ MembershipJdbcProperties.class, MembershipProperties.class })
	@ImportRuntimeHints(SeedTableSchema.Hints.class)
	static class SeedTableConfiguration {

		@Bean("membership.jdbcSeedProvider")
		JdbcSeedProvider membershipJdbcSeedProvider(DataSource dataSource, Membership membership,
				MembershipJdbcProperties properties, MembershipProperties membershipProperties) {
			SeedTable table = new SeedTable(dataSource, properties.getTableName());
			Set<String> meshes = new LinkedHashSet<>(membershipProperties.getAcceptClusterNames());
			meshes.add(membershipProperties.getClusterName());
			return new JdbcSeedProvider(table, new SeedTableSchema(dataSource, table, properties.getInitializeSchema()),
					membershipProperties.getClusterName(), meshes, () -> membership.myself().uri(), Clock.systemUTC());
		}

	}

	/**
	 * Says what is missing.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnMissingClass("org.springframework.boot.jdbc.DatabaseDriver")
	static class MissingJdbcConfiguration {

		MissingJdbcConfiguration() {
			throw new InvalidMembershipPropertyException("membership.jdbc.enabled", true, "The application has no JDBC",
					"Add org.springframework.boot:spring-boot-starter-jdbc and a driver.");
		}

	}

}
