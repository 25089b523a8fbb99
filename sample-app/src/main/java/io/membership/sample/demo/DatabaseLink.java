package io.membership.sample.demo;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import com.zaxxer.hikari.HikariDataSource;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Records the physical connections of an instance's pool, so that a crash can close all
 * of them. Closing the pool is not enough, because H2 ignores the pool's request to abort
 * the connections that are in use.
 */
final class DatabaseLink implements BeanPostProcessor {

	private final List<Connection> connections = new ArrayList<>();

	private boolean cut;

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		if (bean instanceof HikariDataSource pool) {
			pool.setDataSource(new DelegatingDataSource(new DriverManagerDataSource(pool.getJdbcUrl())) {

				@Override
				public Connection getConnection() throws SQLException {
					return track(super.getConnection());
				}

				@Override
				public Connection getConnection(String username, String password) throws SQLException {
					return track(super.getConnection(username, password));
				}

				@Override
				public void setLoginTimeout(int seconds) {
					// The pool sets this, and DriverManagerDataSource does not support it
				}

			});
		}
		return bean;
	}

	/** Closes all connections, and refuses new ones. */
	synchronized void cut() {
		this.cut = true;
		this.connections.forEach(JdbcUtils::closeConnection);
	}

	private synchronized Connection track(Connection connection) throws SQLException {
		if (this.cut) {
			connection.close();
			throw new SQLException("The demo instance has crashed");
		}
		this.connections.add(connection);
		return connection;
	}

}
