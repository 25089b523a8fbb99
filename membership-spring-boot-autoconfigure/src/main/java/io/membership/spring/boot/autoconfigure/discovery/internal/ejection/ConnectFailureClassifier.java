package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether the exception of a failed call means that no connection was
 * established.
 */
final class ConnectFailureClassifier {

	private ConnectFailureClassifier() {
	}

	/**
	 * Returns whether a call failed to connect. This method checks the exception and its
	 * direct cause, because some clients wrap exceptions once. Deeper causes are ignored
	 * because they usually belong to a different call, such as a token request.
	 * @param error the exception that ended the call
	 * @return whether the connection to the instance failed
	 */
	static boolean isConnectFailure(@Nullable Throwable error) {
		return error != null && (isConnectException(error) || isConnectException(error.getCause()));
	}

	private static boolean isConnectException(@Nullable Throwable error) {
		return error instanceof ConnectException || error instanceof NoRouteToHostException
				|| error instanceof UnknownHostException || error instanceof HttpConnectTimeoutException
				|| (error instanceof SocketTimeoutException && startsWithIgnoreCase(error.getMessage(), "connect"))
				|| (error instanceof SocketException
						&& startsWithIgnoreCase(error.getMessage(), "network is unreachable"));
	}

	/**
	 * Checks the start of an exception message. The exception type alone does not always
	 * identify a connection failure. HTTP clients throw the same type for connect
	 * timeouts and read timeouts, and the JDK throws the same type for most socket
	 * errors.
	 */
	private static boolean startsWithIgnoreCase(@Nullable String message, String prefix) {
		return message != null && message.toLowerCase(Locale.ROOT).startsWith(prefix);
	}

}
