package io.membership.faults;

import java.io.IOException;
import java.util.Locale;

import io.membership.testsupport.Programs;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * A JUnit condition that disables tests if this process cannot create network namespaces,
 * and reports why.
 */
final class NamespacesCondition implements ExecutionCondition {

	@Override
	public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
		if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux")) {
			return ConditionEvaluationResult.disabled("Network namespaces exist on Linux only");
		}
		try {
			Programs.require("ip");
		}
		catch (TestAbortedException ex) {
			return ConditionEvaluationResult.disabled(ex.getMessage());
		}
		try (NamespaceNetwork network = new NamespaceNetwork()) {
			network.host(1);
			return ConditionEvaluationResult.enabled("Network namespaces can be created");
		}
		catch (IOException ex) {
			return ConditionEvaluationResult
				.disabled("Network namespaces cannot be created, which takes root: " + ex.getMessage());
		}
	}

}
