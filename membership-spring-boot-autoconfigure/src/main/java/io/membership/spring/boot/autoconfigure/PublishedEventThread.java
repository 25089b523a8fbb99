package io.membership.spring.boot.autoconfigure;

import io.membership.Membership;
import io.membership.PublishedEvent;
import io.membership.PublishedEventListener;
import io.membership.net.Platform;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.util.ClassUtils;

/**
 * Runs one listener on its own thread, so that it cannot delay other listeners. The
 * listener receives the events that other members publish.
 *
 * @deprecated this internal utility was public by mistake. It keeps working, but
 * applications should override {@link PublishedEventListener#threadName()}.
 */
@Deprecated
public final class PublishedEventThread
		implements PublishedEventListener, BeanClassLoaderAware, InitializingBean, DisposableBean {

	private final String name;

	private final Membership membership;

	private final PublishedEventListener listener;

	private volatile @Nullable ClassLoader classLoader;

	/**
	 * Creates an instance. The thread starts when the first event arrives.
	 * @param name the thread name
	 * @param platform ignored, because the node provides the thread
	 * @param membership the node
	 * @param listener the listener that receives the events
	 */
	public PublishedEventThread(String name, Platform platform, Membership membership,
			PublishedEventListener listener) {
		this.name = name;
		this.membership = membership;
		this.listener = listener;
	}

	/**
	 * Stores the application's class loader. It becomes the thread's context class loader
	 * while an event is delivered, so that the listener can load application classes.
	 */
	@Override
	public void setBeanClassLoader(ClassLoader classLoader) {
		this.classLoader = classLoader;
	}

	@Override
	public void afterPropertiesSet() {
		this.membership.addPublishedEventListener(this);
	}

	@Override
	public String threadName() {
		return this.name;
	}

	@Override
	public void onPublished(PublishedEvent event) {
		ClassLoader previousClassLoader = ClassUtils.overrideThreadContextClassLoader(this.classLoader);
		try {
			this.listener.onPublished(event);
		}
		finally {
			if (previousClassLoader != null) {
				Thread.currentThread().setContextClassLoader(previousClassLoader);
			}
		}
	}

	@Override
	public String toString() {
		return this.listener.toString();
	}

	/**
	 * Unregisters the listener. This method does not wait for a running listener call to
	 * end: the listener itself may be closing the application, and would then wait for
	 * itself.
	 */
	@Override
	public void destroy() {
		this.membership.removePublishedEventListener(this);
	}

}
