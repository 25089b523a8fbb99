package io.membership;

import java.util.regex.Pattern;

/**
 * Recognizes a passphrase that is very short, or that only says where the real key is.
 */
final class GuessableKeyDetector {

	private static final int MIN_LENGTH = 12;

	/** The variables of shells, Kubernetes, Windows and PowerShell. */
	private static final String VARIABLE = "\\$+[A-Z_][A-Z0-9_]*|\\$[a-z_]+|(?i:\\$(?:env:\\w+|\\w*(?:key|secret|pass)\\w*))|\\$+[({\\[].*[)}\\]]|%\\w+%";

	/** A generated password can be in brackets by chance, but has other signs too. */
	private static final String NAME = "[\\w ./:'\"|-]+";

	private static final String TEMPLATE = ".*\\{\\{" + NAME + "}}.*|[#%]?\\{" + NAME + "}#?|\\(\\(.+\\)\\)|<" + NAME
			+ ">|@[\\w.-]+@|__\\w+__|!(?:Ref|Sub|vault|secret)\\s.*";

	private static final String ENCRYPTED = "\\{cipher}.*|ENC[(\\[].*|\\$ANSIBLE_VAULT.*";

	private static final String SECRET_STORE = "[a-z][a-z0-9+.-]*://.*|(?i:file|classpath|configtree|env|vault|secrets?|secretref|ssm|arn|aws-[a-z]+):.+|sm@.+|@Microsoft\\..+|projects/.+/secrets/.+|secrets?/.+";

	/** Base64 can begin with a slash too, but hardly with a whole directory name. */
	private static final String PATH = "@?(?:/[a-z._-]{3,}|~|\\.{1,2})/.+|[A-Za-z]:[\\\\/].+|[\\w./-]+\\.(?:key|txt|pem|env|secret)";

	private static final String VARIABLE_NAME = "(?:[A-Z]+_)+(?:KEY|SECRET|PASSWORD|PASSPHRASE|COOKIE)(?:_[A-Z]+)*";

	private static final Pattern REFERENCE = Pattern
		.compile(String.join("|", VARIABLE, TEMPLATE, ENCRYPTED, SECRET_STORE, PATH, VARIABLE_NAME), Pattern.DOTALL);

	private GuessableKeyDetector() {
	}

	static boolean isGuessable(String passphrase) {
		return passphrase.length() < MIN_LENGTH || REFERENCE.matcher(passphrase).matches();
	}

}
