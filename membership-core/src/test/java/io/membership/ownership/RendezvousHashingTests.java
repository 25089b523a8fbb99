package io.membership.ownership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.packet.Hash64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RendezvousHashing}. An independent implementation computed the test
 * vectors. A change that fails them would make nodes of different versions disagree about
 * owners.
 */
class RendezvousHashingTests {

	private static final int KEYS = 10_000;

	private static final long JOB_HASH = Hash64.of("devices");

	static List<String[]> jobIds() throws IOException {
		return vectors("work");
	}

	static List<String[]> scores() throws IOException {
		return vectors("draw");
	}

	static List<String[]> owners() throws IOException {
		return vectors("owners");
	}

	private static List<String[]> vectors(String kind) throws IOException {
		try (Stream<String> lines = Files.lines(Path.of("src", "test", "resources", "vectors", "ownership.txt"))) {
			return lines.map((line) -> line.replace("\"\"", "").split("\t", -1))
				.filter((fields) -> fields[0].equals(kind))
				.toList();
		}
	}

	@ParameterizedTest
	@MethodSource("jobIds")
	void jobIdMatchesTheVectors(String kind, String name, String id) {
		assertThat(Integer.toUnsignedString(JobWeights.jobId(Hash64.of(name)))).isEqualTo(id);
	}

	@ParameterizedTest
	@MethodSource("scores")
	void scoreMatchesTheVectors(String kind, String uri, int weight, String job, String key, String number) {
		long score = RendezvousHashing.score(RendezvousHashing.memberHash(MemberUri.parse(uri)), weight,
				RendezvousHashing.keyHash(Hash64.of(job), key));
		assertThat(String.format("%016x", score)).isEqualTo(number);
	}

	@ParameterizedTest
	@MethodSource("owners")
	void ownersMatchTheVectors(String kind, String job, String key, String members, String owners) {
		Map<String, Integer> weights = new HashMap<>();
		for (String member : members.split(" ", -1)) {
			String[] parts = member.split("\\*", -1);
			weights.put(parts[0], Integer.valueOf(parts[1]));
		}
		assertThat(ranked(weights, Hash64.of(job), key)).containsExactly(owners.split(" ", -1));
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "a", "Zürich", "中", "😀", "\u07ff\u0800\uffff\udbff\udfff" })
	void stringHashEqualsTheHashOfItsUtf8Bytes(String text) {
		assertThat(Hash64.of(text)).isEqualTo(Hash64.of(text.getBytes(StandardCharsets.UTF_8)));
	}

	@Test
	void unpairedSurrogateIsHashedAsAQuestionMark() {
		assertThat(Hash64.of("a\ud83d")).isEqualTo(Hash64.of("a?"));
	}

	@Test
	void keysAreDistributedEvenly() {
		Map<String, Long> counts = counts(members(10));
		assertThat(counts).hasSize(10);
		assertThat(counts.values()).allSatisfy((count) -> assertThat(count).isBetween(850L, 1150L));
	}

	@Test
	void keysMoveOnlyToAJoiningMember() {
		Map<String, Integer> before = members(10);
		Map<String, Integer> after = members(11);
		List<String> gained = IntStream.range(0, KEYS)
			.mapToObj(String::valueOf)
			.filter((key) -> !owner(before, key).equals(owner(after, key)))
			.map((key) -> owner(after, key))
			.toList();
		assertThat(gained).hasSizeBetween(KEYS * 9 / 110, KEYS * 11 / 110).containsOnly("10.0.0.10:3301");
	}

	@Test
	void keysAreDistributedByWeight() {
		Map<String, Integer> members = members(4);
		members.put("10.0.0.0:3301", 5);
		assertThat(counts(members).get("10.0.0.0:3301")).isBetween(KEYS * 5 / 8 - 250L, KEYS * 5 / 8 + 250L);
	}

	private static Map<String, Integer> members(int count) {
		Map<String, Integer> members = new HashMap<>();
		IntStream.range(0, count).forEach((number) -> members.put("10.0.0." + number + ":3301", 1));
		return members;
	}

	private static Map<String, Long> counts(Map<String, Integer> members) {
		Map<String, Long> counts = new HashMap<>();
		IntStream.range(0, KEYS).forEach((key) -> counts.merge(owner(members, String.valueOf(key)), 1L, Long::sum));
		return counts;
	}

	private static String owner(Map<String, Integer> members, String key) {
		return ranked(members, JOB_HASH, key).get(0);
	}

	private static List<String> ranked(Map<String, Integer> members, long job, String key) {
		Map<String, Long> scores = new HashMap<>();
		members.forEach((uri, weight) -> scores.put(uri, RendezvousHashing
			.score(RendezvousHashing.memberHash(MemberUri.parse(uri)), weight, RendezvousHashing.keyHash(job, key))));
		Comparator<Map.Entry<String, Long>> lowestFirst = Map.Entry.comparingByValue(Long::compareUnsigned);
		return scores.entrySet().stream().sorted(lowestFirst.reversed()).map(Map.Entry::getKey).toList();
	}

}
