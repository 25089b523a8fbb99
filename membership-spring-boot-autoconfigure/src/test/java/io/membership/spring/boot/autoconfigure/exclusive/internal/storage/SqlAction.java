package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;

/** A step of a test that can fail like a statement. */
public interface SqlAction {

	void run() throws SQLException;

}
