package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/** Decorates the supplier of another provider when a load balancer asks for it. */
record DecoratingSupplierProvider(ObjectProvider<ServiceInstanceListSupplier> delegate,
		UnaryOperator<ServiceInstanceListSupplier> decorator) implements ObjectProvider<ServiceInstanceListSupplier> {

	@Override
	public Stream<ServiceInstanceListSupplier> stream() {
		return Stream.ofNullable(this.delegate.getIfAvailable()).map(this.decorator);
	}

}
