package io.membership.sample.demo;

import java.util.List;
import java.util.Map;

import io.membership.Member;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/**
 * Lists the members, and stops, crashes or restarts demo members.
 */
@RestController
class MembersController {

	private final Membership membership;

	private final DemoMembers demo;

	MembersController(Membership membership, DemoMembers demo) {
		this.membership = membership;
		this.demo = demo;
	}

	@GetMapping("/members")
	List<MemberResponse> members() {
		return this.membership.members()
			.values()
			.stream()
			.sorted((one, other) -> one.uri().compareTo(other.uri()))
			.map(MemberResponse::of)
			.toList();
	}

	@PostMapping("/demo/members/{uri}/stop")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void stop(@PathVariable String uri) {
		find(uri).stop();
	}

	@PostMapping("/demo/members/{uri}/crash")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void crash(@PathVariable String uri) {
		find(uri).crash();
	}

	@PostMapping("/demo/members/{uri}/start")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void start(@PathVariable String uri) {
		find(uri).start();
	}

	private DemoInstance find(String uri) {
		return this.demo.find(uri)
			.orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, uri + " is not a demo member"));
	}

	/**
	 * One member in the response.
	 *
	 * @param uri the member's URI
	 * @param status the status, as Tarantool spells it
	 * @param incarnation the member's incarnation
	 * @param payload the member's metadata
	 */
	record MemberResponse(String uri, String status, long incarnation, Map<String, @Nullable Object> payload) {

		static MemberResponse of(Member member) {
			return new MemberResponse(member.uri().toString(), member.status().displayName(), member.incarnation(),
					member.payload());
		}

	}

}
