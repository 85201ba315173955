/** Reads the files of certificates and private keys, for nodes, clients and the command line alike. Uses only the JDK. */
@NullMarked
package io.holdfast.pem;

import org.jspecify.annotations.NullMarked;
