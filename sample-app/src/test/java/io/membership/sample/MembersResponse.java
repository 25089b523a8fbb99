package io.membership.sample;

import java.util.List;
import java.util.stream.StreamSupport;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The parsed response of {@code GET /members}.
 */
record MembersResponse(List<JsonNode> members) {

	private static final JsonMapper MAPPER = new JsonMapper();

	static MembersResponse of(String json) {
		return new MembersResponse(StreamSupport.stream(MAPPER.readTree(json).spliterator(), false).toList());
	}

	/** Returns the URIs of the members with the given status. */
	List<String> withStatus(String status) {
		return this.members.stream()
			.filter((member) -> member.path("status").asString().equals(status))
			.map(MembersResponse::uri)
			.toList();
	}

	/** Returns the URI of the member with the given name. */
	String named(String name) {
		return this.members.stream()
			.filter((member) -> member.path("payload").path("name").asString().equals(name))
			.map(MembersResponse::uri)
			.findFirst()
			.orElseThrow();
	}

	private static String uri(JsonNode member) {
		return member.path("uri").asString();
	}

}
