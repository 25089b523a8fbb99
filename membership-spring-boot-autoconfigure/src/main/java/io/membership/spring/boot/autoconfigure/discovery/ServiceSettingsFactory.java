package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings.Affinity;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings.OutlierDetection;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettingsLookup;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Validates the load balancing properties, and combines the properties of each called
 * service with those for all services.
 */
final class ServiceSettingsFactory {

	private static final String PREFIX = MembershipDiscoveryProperties.PREFIX + ".";

	/** The syntax of header and cookie names (RFC 9110, 5.6.2). */
	private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

	private static final String RANGE_REMEDY = "Set a value in this range, or remove the property.";

	private final MembershipDiscoveryProperties properties;

	ServiceSettingsFactory(MembershipDiscoveryProperties properties) {
		this.properties = properties;
	}

	/**
	 * Creates the settings of all services.
	 * @throws InvalidMembershipPropertyException if a property is invalid
	 */
	ServiceSettingsLookup createLookup() {
		MembershipDiscoveryProperties.OutlierDetection outliers = this.properties.getOutlierDetection();
		OutlierDetection thresholds = thresholds(PREFIX, outliers, OutlierDetection.DEFAULTS);
		ServiceSettings defaults = new ServiceSettings(warmUp(PREFIX, this.properties.getWarmUp(), Duration.ZERO),
				this.properties.isBalanceZones(), affinity(PREFIX, this.properties.getAffinity(), Affinity.NONE),
				this.properties.isLeastBusy(), detectsOutliers(PREFIX, outliers, false) ? thresholds : null);
		Map<String, ServiceSettings> byService = new HashMap<>();
		this.properties.getServices()
			.forEach((id, service) -> byService.put(id,
					override(PREFIX + "services." + id + ".", service, defaults, thresholds)));
		return new ServiceSettingsLookup(defaults, byService);
	}

	private ServiceSettings override(String prefix, MembershipDiscoveryProperties.Service service,
			ServiceSettings inherited, OutlierDetection inheritedThresholds) {
		Affinity affinity = affinity(prefix, service.getAffinity(), inherited.affinity());
		OutlierDetection thresholds = thresholds(prefix, service.getOutlierDetection(), inheritedThresholds);
		return new ServiceSettings(warmUp(prefix, service.getWarmUp(), inherited.warmUp()),
				Objects.requireNonNullElse(service.getBalanceZones(), inherited.balanceZones()),
				service.getAffinity().isEnabled() ? affinity : Affinity.NONE,
				Objects.requireNonNullElse(service.getLeastBusy(), inherited.leastBusy()),
				detectsOutliers(prefix, service.getOutlierDetection(), inherited.outlierDetection() != null)
						? thresholds : null);
	}

	private static Duration warmUp(String prefix, @Nullable Duration configured, Duration inherited) {
		if (configured != null && !configured.isZero()
				&& (configured.toSeconds() < 1 || configured.compareTo(Duration.ofDays(1)) > 0)) {
			throw new InvalidMembershipPropertyException(prefix + "warm-up", configured,
					"The warm-up must be between one second and one day.",
					"Set a duration in this range, with a unit, as in 30s. Or remove the property.");
		}
		return Objects.requireNonNullElse(configured, inherited);
	}

	private static Affinity affinity(String prefix, MembershipDiscoveryProperties.Affinity configured,
			Affinity inherited) {
		Affinity own = new Affinity(stripToNull(configured.getAttribute()),
				httpName(prefix, "header", configured.getHeader()), httpName(prefix, "cookie", configured.getCookie()));
		return own.isEnabled() ? own : inherited;
	}

	private static @Nullable String httpName(String prefix, String kind, @Nullable String configured) {
		String name = stripToNull(configured);
		if (name != null && !TOKEN.matcher(name).matches()) {
			throw new InvalidMembershipPropertyException(prefix + "affinity." + kind, name,
					"It is not a valid " + kind + " name.", "Specify the name of one " + kind + ", without its value.");
		}
		return name;
	}

	private static @Nullable String stripToNull(@Nullable String text) {
		return StringUtils.hasText(text) ? text.strip() : null;
	}

	private boolean detectsOutliers(String prefix, MembershipDiscoveryProperties.OutlierDetection configured,
			boolean inherited) {
		boolean isEnabled = Objects.requireNonNullElse(configured.getEnabled(), inherited);
		if (isEnabled && !this.properties.isPassiveHealthChecks()) {
			throw new InvalidMembershipPropertyException(prefix + "outlier-detection.enabled", true,
					"Outlier detection requires passive health checks, which are turned off.",
					"Remove '" + PREFIX + "passive-health-checks'.");
		}
		return isEnabled;
	}

	private static OutlierDetection thresholds(String prefix, MembershipDiscoveryProperties.OutlierDetection configured,
			OutlierDetection inherited) {
		String group = prefix + "outlier-detection.";
		return new OutlierDetection(
				statuses(group + "failure-statuses", configured.getFailureStatuses(), inherited.failureStatuses()),
				number(group + "failure-margin", configured.getFailureMargin(), inherited.failureMargin(), 100),
				number(group + "minimum-calls", configured.getMinimumCalls(), inherited.minimumCalls(),
						OutlierDetection.WINDOW),
				number(group + "max-ejected-percent", configured.getMaxEjectedPercent(), inherited.maxEjectedPercent(),
						100));
	}

	private static int number(String property, @Nullable Integer configured, int inherited, int max) {
		return (configured != null)
				? InvalidMembershipPropertyException.requireInRange(property, configured, max, RANGE_REMEDY)
				: inherited;
	}

	private static Set<Integer> statuses(String property, @Nullable List<Integer> configured, Set<Integer> inherited) {
		if (configured == null || configured.isEmpty()) {
			return inherited;
		}
		// A trailing comma is bound as null
		Set<Integer> statuses = configured.stream().filter(Objects::nonNull).collect(Collectors.toUnmodifiableSet());
		if (statuses.stream().anyMatch((status) -> status < 400 || status > 599)) {
			throw new InvalidMembershipPropertyException(property, configured,
					"Each status code must be between 400 and 599.", "List error codes, as in 502,503,504.");
		}
		return statuses;
	}

}
