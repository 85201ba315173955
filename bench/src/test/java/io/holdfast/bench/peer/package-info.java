/** The same loads on several systems, and their tables, for the scripts in bench. */
package io.holdfast.bench.peer;
