package io.membership.spring.boot.autoconfigure.messages;

import jakarta.servlet.ServletRequest;

/**
 * Recognizes HTTP/2 requests on Tomcat. Their output reports only the flow control
 * window, so a write to a full socket blocks despite a {@code WriteListener}.
 */
final class TomcatHttp2 {

	private TomcatHttp2() {
	}

	static boolean serves(Object nativeRequest) {
		return nativeRequest instanceof ServletRequest request && request.getProtocol().startsWith("HTTP/2")
				&& request.getServletContext().getClass().getName().startsWith("org.apache.catalina.");
	}

}
