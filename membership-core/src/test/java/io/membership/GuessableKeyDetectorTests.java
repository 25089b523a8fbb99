package io.membership;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class GuessableKeyDetectorTests {

	@ParameterizedTest
	@ValueSource(strings = { "$CLUSTER_KEY", "$(CLUSTER_KEY)", "%CLUSTER_KEY%", "$env:CLUSTER_KEY", "{{ .Values.key }}",
			"((cluster-key))", "@cluster.key@", "<your key here>", "{cipher}0123456789abcdef", "ENC(0123456789abcdef)",
			"vault:secret/data/shop#key", "op://shop/cluster/key", "arn:aws:secretsmanager:shop",
			"/run/secrets/cluster", "C:\\keys\\cluster", "file:cluster-key", "SHOP_CLUSTER_KEY" })
	void referenceIsGuessable(String key) {
		assertThat(GuessableKeyDetector.isGuessable(key)).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "correct-Horse-71$battery", "$7fGh2kLq9ZxTw4m", "/Qx7/aB3dE9fGh2kLq9ZxTw4m",
			"three words: and more" })
	void longPassphraseIsNotGuessable(String key) {
		assertThat(GuessableKeyDetector.isGuessable(key)).isFalse();
	}

}
