package io.membership.spring.boot.autoconfigure.sharding;

import java.util.HexFormat;
import java.util.List;

import io.membership.spring.boot.autoconfigure.internal.json.Envelope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Fixes the format that {@code wire-protocol.md} describes. */
class KeyMessageFormatTests {

	private static final HexFormat HEX = HexFormat.of();

	@Test
	void requestHasVersionOne() {
		byte[] encoded = HEX.parseHex("01" + "000003e8" + "00016b" + "00026f70" + "01000037");
		assertThat(new KeyRequest("k", "op", 1000, HEX.parseHex("01000037")).encode()).isEqualTo(encoded);
		assertThat(KeyRequest.decode(encoded)).usingRecursiveComparison()
			.isEqualTo(new KeyRequest("k", "op", 1000, HEX.parseHex("01000037")));
	}

	@Test
	void groupHasVersionOne() {
		KeyRequest call = new KeyRequest("k", "op", 1000, HEX.parseHex("01000037"));
		KeyRequest group = CallGroups.join(List.of(call, call));
		assertThat(group.operation()).isEqualTo("\tgroup/1");
		assertThat(group.envelope())
			.isEqualTo(HEX.parseHex(("0000000f" + "01" + "000003e8" + "0000" + "00026f70" + "01000037").repeat(2)));
		assertThat(CallGroups.split(group)).usingRecursiveComparison().isEqualTo(List.of(call, call));
		assertThat(CallGroups.joinReplies(2, List.of(KeyReply.of(KeyReply.Status.TRY_AGAIN, "x"))).encode())
			.isEqualTo(HEX.parseHex("00" + "00000002" + "0178"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "00", "ffffffff", "7fffffff01", "0000000000000000" })
	void malformedGroupIsRejected(String hex) {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> CallGroups.split(new KeyRequest("k", "\tgroup/1", 1, HEX.parseHex(hex))));
	}

	@Test
	void chainFollowsTheTraceHeaders() {
		CallChain chain = new CallChain(3, List.of(-1, 20));
		assertThat(chain.appendTo("b3=1")).isEqualTo("b3=1&chain/1=3,-1,20");
		assertThat(CallChain.of(Envelope.wrap("b3=1&chain/1=3,-1,20", new byte[0]))).isEqualTo(chain);
		assertThat(CallChain.of(Envelope.wrap("&chain/1=99,x", new byte[0]))).isEqualTo(CallChain.NONE);
		assertThat(CallChain.NONE.appendTo("")).isEmpty();
	}

	@Test
	void keyArrivesUnchangedEvenIfItIsNotValidUnicode() {
		String key = "\0\u00e4\ud83d";
		assertThat(KeyRequest.decode(new KeyRequest(key, "op", 1, new byte[0]).encode()).key()).isEqualTo(key);
	}

	@ParameterizedTest
	@CsvSource({ "OK, 00", "TRY_AGAIN, 01", "QUEUE_FULL, 02", "NO_OPERATION, 03", "PREPARATION_FAILED, 04",
			"HANDLER_FAILED, 05" })
	void replyBeginsWithItsStatus(KeyReply.Status status, String code) {
		assertThat(KeyReply.of(status, "x").encode()).isEqualTo(HEX.parseHex(code + "78"));
		assertThat(KeyReply.decode(HEX.parseHex(code + "78")).status()).isEqualTo(status);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "09", "0100", "01000003e8ffff" })
	void malformedRequestIsRejected(String hex) {
		assertThatIllegalArgumentException().isThrownBy(() -> KeyRequest.decode(HEX.parseHex(hex)));
	}

}
