package io.membership.spring.boot.autoconfigure.sharding;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.ReceivedMessage;
import io.membership.spring.boot.autoconfigure.internal.json.Envelope;
import io.membership.spring.boot.autoconfigure.internal.json.MessageCodec;
import io.membership.spring.boot.autoconfigure.internal.trace.MessageTracing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.Assert;

/** Runs one operation on the owner of a key, within the caller's trace. Thread-safe. */
final class OperationHandler<S, Q, R> {

	private static final Logger logger = LoggerFactory.getLogger(OperationHandler.class);

	private final String label;

	private final Class<Q> requestType;

	private final Class<R> replyType;

	private final BiFunction<? super S, ? super Q, ? extends @Nullable R> handler;

	private final boolean writes;

	private final MessageCodec codec;

	private final MessageTracing tracing;

	/**
	 * @param label names the operation in traces and logs
	 * @param writes whether the handler may change the state
	 */
	OperationHandler(String label, Class<Q> requestType, Class<R> replyType,
			BiFunction<? super S, ? super Q, ? extends @Nullable R> handler, boolean writes, MessageCodec codec,
			MessageTracing tracing) {
		this.label = label;
		this.requestType = requestType;
		this.replyType = replyType;
		this.handler = handler;
		this.writes = writes;
		this.codec = codec;
		this.tracing = tracing;
	}

	boolean writes() {
		return this.writes;
	}

	/**
	 * Must be called in the key's turn. Throws nothing.
	 * @param state returns {@code null} if this instance may not use the key
	 */
	KeyReply run(KeyRequest request, MemberUri caller, Supplier<@Nullable S> state, int maxReplyBytes) {
		try {
			return this.tracing
				.respond(new ReceivedMessage(caller, this.label, request.envelope()),
						Envelope.traceHeaders(request.envelope()),
						() -> CompletableFuture.completedFuture(invoke(request, state, maxReplyBytes)))
				.resultNow();
		}
		catch (RuntimeException ex) {
			// The application's observation handler may have thrown after the call
			return KeyReply.of(KeyReply.Status.HANDLER_FAILED, ex);
		}
	}

	@SuppressWarnings({ "unchecked", "NullAway" }) // The request is what its caller has
													// sent
	private KeyReply invoke(KeyRequest request, Supplier<@Nullable S> states, int maxReplyBytes) {
		KeyReply.Status statusOfFailure = KeyReply.Status.PREPARATION_FAILED;
		try {
			Q value = (Q) this.codec.read(request.envelope(), this.requestType);
			S state = states.get();
			if (state == null) {
				return KeyReply.MOVING;
			}
			statusOfFailure = KeyReply.Status.HANDLER_FAILED;
			byte[] reply = Envelope.wrap("", this.codec.write(this.handler.apply(state, value), this.replyType));
			Assert.state(reply.length <= maxReplyBytes,
					() -> "The reply has " + reply.length + " bytes, but at most " + maxReplyBytes + " are allowed");
			return new KeyReply(KeyReply.Status.OK, reply);
		}
		catch (Throwable ex) {
			logger.debug("A call of a sharded job has failed: operation={}", this.label, ex);
			this.tracing.recordError(ex);
			return KeyReply.of(statusOfFailure, ex);
		}
	}

}
