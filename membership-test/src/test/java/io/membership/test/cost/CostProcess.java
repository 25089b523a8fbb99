package io.membership.test.cost;

/**
 * Measures the cost of each {@link Life} and prints one line for each. {@link CostTests}
 * runs this class in a separate JVM.
 */
final class CostProcess {

	private CostProcess() {
	}

	public static void main(String[] args) {
		for (Life life : Life.values()) {
			System.out.println(life + " " + life.cost());
		}
	}

}
