package com.example.orders;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * The application under test in the examples of docs/testing.md. The examples are in this
 * module so that they run with exactly the dependencies of the test starter.
 */
@SpringBootApplication
class OrdersApplication {

}
