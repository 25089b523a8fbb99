package io.membership.spring.boot.autoconfigure;

import java.util.List;
import java.util.Optional;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.resolvers.ClassResolver;
import com.tngtech.archunit.core.importer.resolvers.SelectedClassResolverFromClasspath;

/**
 * Resolves only the hierarchy of the JDK's threads for the architecture rules. Importing
 * all referenced library classes takes seconds.
 */
public final class JdkClassResolver implements ClassResolver {

	private final ClassResolver selected = new SelectedClassResolverFromClasspath(
			List.of("java.lang", "java.util.concurrent"));

	@Override
	public void setClassUriImporter(ClassUriImporter importer) {
		this.selected.setClassUriImporter(importer);
	}

	@Override
	public Optional<JavaClass> tryResolve(String typeName) {
		return this.selected.tryResolve(typeName);
	}

}
