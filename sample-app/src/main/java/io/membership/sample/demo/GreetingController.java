package io.membership.sample.demo;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Publishes a {@link Greeting} to all members.
 */
@RestController
class GreetingController {

	private final ApplicationEventPublisher publisher;

	GreetingController(ApplicationEventPublisher publisher) {
		this.publisher = publisher;
	}

	@PostMapping("/greetings")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void greet(@RequestParam String text) {
		this.publisher.publishEvent(new Greeting(text));
	}

}
