package io.membership.spring.boot.actuate.endpoint;

import java.util.Map;
import java.util.function.Supplier;

import io.membership.spring.boot.actuate.endpoint.MembershipKeysEndpoint.KeysDescriptor;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * {@link EndpointWebExtension @EndpointWebExtension} for the
 * {@link MembershipKeysEndpoint}. When the endpoint rejects a request, this extension
 * adds the reason to the response. Spring Boot's own error response omits the reason
 * unless {@code
 * spring.web.error.include-message} is set.
 */
@EndpointWebExtension(endpoint = MembershipKeysEndpoint.class)
public class MembershipKeysEndpointWebExtension {

	private final MembershipKeysEndpoint delegate;

	/**
	 * Creates an extension.
	 * @param delegate the endpoint
	 */
	public MembershipKeysEndpointWebExtension(MembershipKeysEndpoint delegate) {
		this.delegate = delegate;
	}

	/**
	 * Installs a key.
	 * @param key a passphrase, or {@code base64:} followed by 32 bytes in Base64
	 * @return the updated keys, or 400 with the reason
	 */
	@WriteOperation
	public WebEndpointResponse<Object> install(String key) {
		return respond(() -> this.delegate.install(key));
	}

	/**
	 * Starts encrypting with an installed key.
	 * @param fingerprint the key's fingerprint
	 * @param action must be {@code use}
	 * @param force whether to proceed even if live members lack the key
	 * @return the updated keys, or 400 with the reason
	 */
	@WriteOperation
	public WebEndpointResponse<Object> use(@Selector String fingerprint, String action, @Nullable Boolean force) {
		return respond(() -> this.delegate.use(fingerprint, action, force));
	}

	/**
	 * Removes a key that this node no longer encrypts with.
	 * @param fingerprint the key's fingerprint
	 * @param force whether to proceed even if live members still encrypt with the key
	 * @return the updated keys, or 400 with the reason
	 */
	@DeleteOperation
	public WebEndpointResponse<Object> remove(@Selector String fingerprint, @Nullable Boolean force) {
		return respond(() -> this.delegate.remove(fingerprint, force));
	}

	private static WebEndpointResponse<Object> respond(Supplier<KeysDescriptor> operation) {
		try {
			return new WebEndpointResponse<>(operation.get());
		}
		catch (InvalidEndpointRequestException ex) {
			return new WebEndpointResponse<>(Map.of("status", WebEndpointResponse.STATUS_BAD_REQUEST, "error",
					"Bad Request", "message", String.valueOf(ex.getReason())), WebEndpointResponse.STATUS_BAD_REQUEST);
		}
	}

}
