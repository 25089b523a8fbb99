plugins {
	java
	id("org.springframework.boot") version "4.2.1"
}

java {
	toolchain.languageVersion = JavaLanguageVersion.of(25)
}

repositories {
	mavenCentral()
	// The starter was installed here
	mavenLocal {
		content { includeGroup("io.membership") }
	}
}

dependencies {
	implementation(platform("org.springframework.boot:spring-boot-dependencies:4.2.1"))
	implementation(platform("org.springframework.cloud:spring-cloud-dependencies:2026.0.1"))
	implementation(platform("io.membership:membership-bom:0.1.0-SNAPSHOT"))

	// The only dependency that a cluster needs
	implementation("io.membership:membership-spring-boot-starter")
	// The controllers and the dashboard
	implementation("org.springframework.boot:spring-boot-starter-webmvc")
	// Health, endpoints and metrics
	implementation("org.springframework.boot:spring-boot-starter-actuator")
	// Calls by service name
	implementation("org.springframework.cloud:spring-cloud-starter-loadbalancer")
	// Timeouts and retries for those calls
	implementation("org.springframework.boot:spring-boot-starter-restclient")
	implementation("org.springframework.retry:spring-retry")
	// The database for the job and its lock
	implementation("org.springframework.boot:spring-boot-starter-jdbc")
	runtimeOnly("com.h2database:h2")
}
