package io.membership.spring.boot.autoconfigure.internal.actuator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

import io.membership.spring.boot.actuate.endpoint.MembershipEndpoint;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.server.WebFilter;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.util.ServletRequestPathUtils;

/**
 * {@link ManagementContextConfiguration @ManagementContextConfiguration} that says what
 * allows changes where {@link MembershipEndpoint} is read-only. Spring Boot leaves out
 * the operations then, so they cannot say it themselves.
 */
@ManagementContextConfiguration(proxyBeanMethods = false)
@ConditionalOnAvailableEndpoint(MembershipEndpoint.class)
final class ReadOnlyEndpointConfiguration {

	private static final EndpointId ID = EndpointId.of("membership");

	private static final String ANSWER = """
			{"status":405,"error":"Method Not Allowed","message":"The endpoint is read-only. To allow changes, set \
			management.endpoint.membership.access=unrestricted (within management.endpoints.access.max-permitted), \
			and protect the endpoint."}""";

	private static boolean isRefused(ObjectProvider<PathMappedEndpoints> provider, String method, String path) {
		PathMappedEndpoints endpoints = (method.equals("POST") || method.equals("DELETE")) ? provider.getIfUnique()
				: null;
		if (endpoints == null || !(endpoints.getEndpoint(ID) instanceof ExposableWebEndpoint endpoint)) {
			return false;
		}
		String root = endpoints.getPath(ID);
		String parent = path.substring(0, Math.max(path.lastIndexOf('/'), 0));
		return (path.equals(root) || parent.equals(root))
				&& endpoint.getOperations().stream().allMatch((operation) -> operation.getType() == OperationType.READ);
	}

	/**
	 * On Spring MVC.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnClass(DispatcherServlet.class)
	@Order(Ordered.HIGHEST_PRECEDENCE)
	static class Servlet implements HandlerExceptionResolver {

		private final ObjectProvider<PathMappedEndpoints> endpoints;

		Servlet(ObjectProvider<PathMappedEndpoints> endpoints) {
			this.endpoints = endpoints;
		}

		@Override
		public @Nullable ModelAndView resolveException(HttpServletRequest request, HttpServletResponse response,
				@Nullable Object handler, Exception failure) {
			if (!(failure instanceof HttpRequestMethodNotSupportedException)
					|| !ServletRequestPathUtils.hasCachedPath(request) || !isRefused(this.endpoints,
							request.getMethod(), ServletRequestPathUtils.getCachedPathValue(request))) {
				return null;
			}
			response.setStatus(HttpStatus.METHOD_NOT_ALLOWED.value());
			response.setHeader(HttpHeaders.ALLOW, "GET");
			response.setContentType(MediaType.APPLICATION_JSON_VALUE);
			try {
				response.getOutputStream().print(ANSWER);
				return new ModelAndView();
			}
			catch (IOException ex) {
				failure.addSuppressed(ex);
				return null;
			}
		}

	}

	/**
	 * On Spring WebFlux, where it is the last filter, after those of security.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	@ConditionalOnClass(DispatcherHandler.class)
	static class Reactive {

		@Bean("membership.readOnlyEndpointFilter")
		WebFilter membershipReadOnlyEndpointFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
			return (exchange, chain) -> {
				ServerHttpRequest request = exchange.getRequest();
				if (!isRefused(endpoints, request.getMethod().name(),
						request.getPath().pathWithinApplication().value())) {
					return chain.filter(exchange);
				}
				ServerHttpResponse response = exchange.getResponse();
				response.setStatusCode(HttpStatus.METHOD_NOT_ALLOWED);
				response.getHeaders().set(HttpHeaders.ALLOW, "GET");
				response.getHeaders().setContentType(MediaType.APPLICATION_JSON);
				return response
					.writeWith(Mono.just(response.bufferFactory().wrap(ANSWER.getBytes(StandardCharsets.UTF_8))));
			};
		}

	}

}
