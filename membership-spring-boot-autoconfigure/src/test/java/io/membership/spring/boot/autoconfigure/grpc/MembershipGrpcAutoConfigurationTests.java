package io.membership.spring.boot.autoconfigure.grpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryAutoConfiguration;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceRegistryAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.client.ClientInterceptorsConfigurer;
import org.springframework.grpc.client.DefaultGrpcChannelFactory;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * Tests that Spring gRPC channels discover their servers in the cluster.
 */
@Tag("slow")
class MembershipGrpcAutoConfigurationTests {

	private static final MethodDescriptor<Integer, Integer> IDENTIFY = MethodDescriptor
		.newBuilder(new OneByteMarshaller(), new OneByteMarshaller())
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("Orders/Who")
		.build();

	private final List<Server> servers = new ArrayList<>();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(MembershipAutoConfiguration.class, MembershipDiscoveryAutoConfiguration.class,
						MembershipServiceRegistryAutoConfiguration.class, MembershipGrpcAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties("spring.application.name=orders"));

	private final ApplicationContextRunner publishingRunner = this.runner
		.withPropertyValues(GrpcPortPublisher.PROPERTY + "=true");

	@AfterEach
	void stop() {
		this.servers.forEach(Server::shutdownNow);
	}

	@Test
	@SuppressWarnings("unchecked") // the bean accepts any builder type
	void callsFollowServersThatJoinAndLeave() {
		// The first application in this JVM belongs to a different cluster
		this.runner.run((unrelated) -> this.publishingRunner.run((context) -> {
			GrpcChannelBuilderCustomizer<NettyChannelBuilder> targets = context
				.getBean(MembershipNameResolverProvider.class);
			DefaultGrpcChannelFactory<NettyChannelBuilder> channels = new DefaultGrpcChannelFactory<>(List.of(targets),
					new ClientInterceptorsConfigurer(context));
			channels.setVirtualTargets((target) -> target);
			try (LoopbackCluster cluster = new LoopbackCluster()) {
				ManagedChannel channel = channels.createChannel("membership:///orders");
				assertThatThrownBy(() -> respondingServers(channel))
					.hasMessageContaining("No servers available for service: orders");
				publishServerStarted(context, serve(1));
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(),
						ReadinessState.ACCEPTING_TRAFFIC);
				await().ignoreExceptions().until(() -> respondingServers(channel), Set.of(1)::equals);
				// Imitate a member on an older release of this library, which publishes
				// no separate gRPC port
				Membership other = cluster.start(LoopbackCluster.builder()
					.seeds(context.getBean(Membership.class).myself().uri())
					.payload("discovery", Map.of("s", "orders", "p", serve(2))));
				await().until(() -> respondingServers(channel), Set.of(1, 2)::equals);
				other.leave();
				await().until(() -> respondingServers(channel), Set.of(1)::equals);
				assertThat(channels.createChannel("membership:9090").authority()).as("a host named membership")
					.isEqualTo("membership:9090");
			}
			finally {
				channels.destroy();
			}
		}));
	}

	@ParameterizedTest
	@CsvSource({ "other, 9090", "gRPC_port, 443" })
	void publishesThePortUnlessTheApplicationSetsIt(String name, String expectedPort) {
		this.publishingRunner.withPropertyValues("membership.discovery.metadata." + name + "=443").run((context) -> {
			publishServerStarted(context, 9090);
			publishServerStarted(context, -1);
			assertThat(ServiceDescription.of(context.getBean(Membership.class).myself()).metadata())
				.containsEntry("gRPC_port", expectedPort);
		});
	}

	@Test
	void payloadDoesNotGrowByDefault() {
		this.runner.run((context) -> {
			Membership node = context.getBean(Membership.class);
			String largestValue = fillPayload(node);
			node.setPayload("own", null);
			publishServerStarted(context, 9090);
			node.setPayload("own", largestValue);
			assertThat(ServiceDescription.of(node.myself()).metadata()).isEmpty();
		});
	}

	@Test
	void startupFailsIfThePortDoesNotFitInThePayload() {
		this.publishingRunner.run((context) -> {
			fillPayload(context.getBean(Membership.class));
			assertThatThrownBy(() -> publishServerStarted(context, 9090))
				.hasMessageContainingAll(GrpcPortPublisher.PROPERTY, "too large");
		});
	}

	@Test
	@SuppressWarnings("unchecked") // the bean accepts any builder type
	void otherChannelsAreNotCustomized() {
		ManagedChannelBuilder<?> builder = mock(ManagedChannelBuilder.class);
		this.runner.run((context) -> Stream.of("Orders_2", "", "static://localhost:9090", "[::1]:9090", "${unknown}")
			.forEach((channel) -> context.getBean(MembershipNameResolverProvider.class).customize(channel, builder)));
		verifyNoInteractions(builder);
	}

	private static String fillPayload(Membership node) {
		for (String text = "x".repeat(1500);; text = text.substring(1)) {
			String tried = text;
			if (catchThrowable(() -> node.setPayload("own", tried)) == null) {
				return text;
			}
		}
	}

	private static void publishServerStarted(ApplicationContext context, int port) {
		context.publishEvent(
				new GrpcServerStartedEvent(mock(GrpcServerLifecycle.class), mock(Server.class), "127.0.0.1", port));
	}

	private int serve(int number) throws IOException {
		Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
			.addService(ServerServiceDefinition.builder("Orders")
				.addMethod(IDENTIFY, ServerCalls.asyncUnaryCall((request, response) -> {
					response.onNext(number);
					response.onCompleted();
				}))
				.build())
			.build();
		this.servers.add(server);
		return server.start().getPort();
	}

	private static Set<Integer> respondingServers(ManagedChannel channel) {
		return Stream.generate(() -> ClientCalls.blockingUnaryCall(channel, IDENTIFY, CallOptions.DEFAULT, 0))
			.limit(4)
			.collect(Collectors.toSet());
	}

	private static final class OneByteMarshaller implements MethodDescriptor.Marshaller<Integer> {

		@Override
		public InputStream stream(Integer value) {
			return new ByteArrayInputStream(new byte[] { value.byteValue() });
		}

		@Override
		public Integer parse(InputStream stream) {
			try {
				return stream.read();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
