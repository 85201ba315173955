/** The service of subjects: publish, subscribe, request and reply. */
@NullMarked
package io.holdfast.node.subject.service;

import org.jspecify.annotations.NullMarked;
