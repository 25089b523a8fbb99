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
 * Lets a listener hear what other members publish, on a thread of its own: one that takes
 * long holds up no other.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Override {@link PublishedEventListener#threadName()}.
 */
@Deprecated
public final class PublishedEventThread
		implements PublishedEventListener, BeanClassLoaderAware, InitializingBean, DisposableBean {

	private final String name;

	private final Membership membership;

	private final PublishedEventListener listener;

	private volatile @Nullable ClassLoader classLoader;

	/**
	 * Creates a thread that begins with the first event.
	 * @param name the name of the thread
	 * @param platform not used: the node provides the thread
	 * @param membership the node
	 * @param listener who hears the events
	 */
	public PublishedEventThread(String name, Platform platform, Membership membership,
			PublishedEventListener listener) {
		this.name = name;
		this.membership = membership;
		this.listener = listener;
	}

	/** Listeners look for classes of the application. */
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
		ClassLoader before = ClassUtils.overrideThreadContextClassLoader(this.classLoader);
		try {
			this.listener.onPublished(event);
		}
		finally {
			if (before != null) {
				Thread.currentThread().setContextClassLoader(before);
			}
		}
	}

	@Override
	public String toString() {
		return this.listener.toString();
	}

	/** Waits for nobody: an event may have stopped the application. */
	@Override
	public void destroy() {
		this.membership.removePublishedEventListener(this);
	}

}
