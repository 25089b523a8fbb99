package io.membership.spring.boot.autoconfigure.cache.internal.interception;

import java.io.IOException;
import java.util.concurrent.Callable;

import io.membership.spring.boot.autoconfigure.cache.internal.local.PersistenceScope;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.core.Ordered;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.CallableProcessingInterceptor;
import org.springframework.web.context.request.async.WebAsyncManager;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Makes each request a {@link PersistenceScope}. A filter encloses both Spring's
 * interceptor and Spring's filter for {@code open-in-view}. Those pass the persistence
 * context on to a {@code Callable} and to an asynchronous dispatch, whose scopes are
 * therefore as old as the request.
 */
public final class PersistenceScopeFilter extends OncePerRequestFilter implements Ordered {

	/** Precedes the filters that can read an entity, such as those for authentication. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	protected boolean shouldNotFilterAsyncDispatch() {
		return false;
	}

	@Override
	protected boolean shouldNotFilterErrorDispatch() {
		return false;
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		RequestStart start = startOf(request);
		PersistenceScope.beginRequest(start, start.nanos());
		try {
			chain.doFilter(request, response);
		}
		finally {
			PersistenceScope.end(start);
		}
	}

	private static RequestStart startOf(HttpServletRequest request) {
		WebAsyncManager manager = WebAsyncUtils.getAsyncManager(request);
		if (manager.getCallableInterceptor(RequestStart.class) instanceof RequestStart earlier) {
			return earlier;
		}
		RequestStart start = new RequestStart(System.nanoTime());
		manager.registerCallableInterceptor(RequestStart.class, start);
		return start;
	}

	/** Spring calls both methods on the thread that runs the task. */
	private record RequestStart(long nanos) implements CallableProcessingInterceptor {

		@Override
		public <T> void preProcess(NativeWebRequest request, Callable<T> task) {
			PersistenceScope.beginRequest(this, this.nanos);
		}

		@Override
		public <T> void postProcess(NativeWebRequest request, Callable<T> task, @Nullable Object result) {
			PersistenceScope.end(this);
		}

	}

}
