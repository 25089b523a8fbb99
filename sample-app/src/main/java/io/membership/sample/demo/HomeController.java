package io.membership.sample.demo;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/**
 * Redirects the root URL to the dashboard.
 */
@Controller
class HomeController {

	@GetMapping("/")
	String home() {
		return "redirect:/membership";
	}

}
