package io.membership.spring.boot.autoconfigure.sharding;

import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The application's functions that load and save the state of a key.
 *
 * @param writesThrough whether a call is answered only after its change is saved
 */
record KeyStore<S>(Function<String, ? extends S> load, BiConsumer<String, ? super S> save, boolean writesThrough) {

}
