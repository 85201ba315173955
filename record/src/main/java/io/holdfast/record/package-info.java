/**
 * Records, batches of records, and the hash of keys. Clients and nodes must agree on these byte by byte. Apart from the loading of native
 * libraries and the clock, the package has only functions over bytes, without I/O or threads.
 */
@NullMarked
package io.holdfast.record;

import org.jspecify.annotations.NullMarked;
