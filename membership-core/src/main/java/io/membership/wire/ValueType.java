package io.membership.wire;

/** The types of MessagePack values. Most have several {@link MessageFormat formats}. */
enum ValueType {

	NIL, BOOLEAN, INTEGER, FLOAT, STRING, BINARY, ARRAY, MAP, EXTENSION

}
