package io.membership.spring.boot.autoconfigure.dashboard;

import java.io.IOException;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.ServletResponseWrapper;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;

/**
 * One open page of a servlet application, written by non-blocking I/O (Servlet 3.1): by
 * whoever has news, as long as the connection takes them, and by the container when it
 * takes them again. Thread-safe.
 * <p>
 * Spring's own emitters would block a thread for each page that reads slowly, and a
 * graceful shutdown with it. They also end by handling the request a second time, at
 * which filters of the application may refuse it or log an error for each tab that was
 * closed.
 */
final class ServletDashboardClient extends DashboardClient implements WriteListener, AsyncListener {

	private final AsyncContext context;

	private final ServletOutputStream output;

	/** Before the container has called for the first time, it may not be asked. */
	private boolean writable;

	private boolean unflushed;

	ServletDashboardClient(AsyncContext context, ServletOutputStream output, Cursor cursor, DashboardFeed feed) {
		super(feed, cursor);
		this.context = context;
		this.output = output;
	}

	/** Answers with the feed, unless another page has just taken the last place. */
	static void open(DashboardFeed feed, @Nullable String lastEventId, HttpServletRequest request,
			HttpServletResponse response) throws IOException {
		ServletOutputStream output = beneathFilters(response).getOutputStream();
		feed.open(lastEventId, (cursor) -> new ServletDashboardClient(request.startAsync(), output, cursor, feed))
			.ifPresentOrElse((page) -> page.start(response), () -> {
				response.setStatus(HttpStatus.SERVICE_UNAVAILABLE.value());
				response.setHeader(HttpHeaders.RETRY_AFTER, DashboardRoutes.RETRY_AFTER);
			});
	}

	/**
	 * Returns the response of the container. Those of filters may keep all that is
	 * written until the end, to log it or to make an entity tag of it, and here is none.
	 */
	private static ServletResponse beneathFilters(ServletResponse response) {
		return (response instanceof ServletResponseWrapper wrapper) ? beneathFilters(wrapper.getResponse()) : response;
	}

	/**
	 * Begins with the headers.
	 * @param response the response as filters see it
	 */
	private void start(ServletResponse response) {
		this.context.setTimeout(0);
		this.context.addListener(this);
		try {
			flush(response);
			this.output.setWriteListener(this);
		}
		catch (IOException ex) {
			onError(ex);
		}
	}

	/**
	 * Lets each filter do what it does when a response begins, such as adding headers,
	 * though another one may hold back the flush.
	 */
	private static void flush(ServletResponse response) throws IOException {
		response.flushBuffer();
		if (response instanceof ServletResponseWrapper wrapper) {
			flush(wrapper.getResponse());
		}
	}

	@Override
	public synchronized void onWritePossible() {
		this.writable = true;
		wakeUp();
	}

	@Override
	void write() throws IOException {
		while (this.writable && this.output.isReady()) {
			byte[] next = next();
			if (next != null) {
				this.output.write(next);
				this.unflushed = true;
			}
			else if (this.unflushed) {
				this.unflushed = false;
				this.output.flush();
			}
			else {
				return;
			}
		}
	}

	@Override
	void complete() {
		try {
			this.context.complete();
		}
		catch (IllegalStateException ex) {
			this.logger.debug("The container was faster", ex);
		}
	}

	// The container tells of an end

	@Override
	public void onError(Throwable failure) {
		failed(failure);
	}

	@Override
	public void onError(AsyncEvent event) {
		onError(event.getThrowable());
	}

	@Override
	public void onTimeout(AsyncEvent event) {
		close();
	}

	@Override
	public void onComplete(AsyncEvent event) {
		forget();
	}

	@Override
	public void onStartAsync(AsyncEvent event) {
		// This is the only start
	}

}
