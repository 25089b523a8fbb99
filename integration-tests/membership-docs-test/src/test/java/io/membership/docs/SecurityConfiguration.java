package io.membership.docs;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@Configuration
class SecurityConfiguration {

	@Bean
	SecurityFilterChain security(HttpSecurity http) throws Exception {
		return http
			.authorizeHttpRequests((requests) -> requests.requestMatchers("/actuator/health/**", "/error")
				.permitAll()
				.requestMatchers("/membership/**", "/actuator/**")
				.hasRole("OPERATOR")
				.anyRequest()
				.authenticated())
			.csrf((csrf) -> csrf
				.ignoringRequestMatchers("/actuator/membership/**", "/actuator/membershipexclusive/**",
						"/actuator/membershipkeys/**", "/actuator/serviceregistry", "/actuator/caches/**")
				.ignoringRequestMatchers((request) -> "application/json".equals(request.getContentType())
						&& request.getServletPath().matches("/actuator/(refresh|busrefresh|busenv)(/.*)?")))
			.httpBasic(Customizer.withDefaults())
			.build();
	}

}
