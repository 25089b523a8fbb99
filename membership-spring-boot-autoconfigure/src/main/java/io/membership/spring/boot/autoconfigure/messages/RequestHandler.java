package io.membership.spring.boot.autoconfigure.messages;

import java.lang.reflect.Type;
import java.util.concurrent.CompletionStage;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * The application code that answers the requests of a topic, with its declared types.
 *
 * @param requestType the only type that is deserialized, or {@link Void} for none
 * @param acceptsNull whether the request may be {@code null}
 * @param replyType the declared type of the reply
 * @param invoker calls the application code
 */
record RequestHandler(String topic, Type requestType, boolean acceptsNull, Type replyType, Invoker invoker) {

	@FunctionalInterface
	interface Invoker {

		/** Returns the reply, or a {@link CompletionStage} of it. */
		@Nullable Object invoke(@Nullable Object request, MemberUri sender) throws Exception;

	}

}
