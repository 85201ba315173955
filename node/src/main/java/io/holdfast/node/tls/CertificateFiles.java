package io.holdfast.node.tls;

import io.holdfast.pem.Identity;
import io.holdfast.pem.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/**
 * The files with which a node authenticates itself, in PEM format.
 *
 * @param authority certificates that sign those of the nodes and clients; several while one replaces another
 * @param certificate of the node, followed by intermediate certificates if there are any
 * @param key private key of the certificate, without a password; need not exist if the file of the certificate has the key
 */
public record CertificateFiles(Path authority, Path certificate, Path key) {
    /**
     * Finds the files of a node: in the folder itself, or in a subfolder with the name of the node's host. All nodes can therefore have the
     * same folder, as {@code holdfast certificate create} creates it.
     *
     * @throws IllegalArgumentException if a file is missing
     */
    public static CertificateFiles find(Path folder, String host) {
        Path own = Files.isDirectory(folder.resolve(host)) ? folder.resolve(host) : folder;
        CertificateFiles files =
                new CertificateFiles(own.resolve("ca.crt"), own.resolve("node.crt"), own.resolve("node.key"));
        for (Path file : new Path[] {files.authority, files.certificate}) {
            if (!Files.isReadable(file)) {
                throw new IllegalArgumentException(
                        "cannot read " + file + "; holdfast certificate create makes the files of all nodes");
            }
        }
        return files;
    }

    /** Reads the files as a node does. It refuses to start if this fails. */
    public NodeCertificates read() throws IOException, GeneralSecurityException {
        return new NodeCertificates(
                Identity.read(certificate, key), PemFile.read(authority).certificates());
    }
}
