# The image of a node, built by deploy/build-image.sh: a JRE, the unpacked tar.gz, and a user that owns only its volumes.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}
ADD holdfast.tar.gz /opt/
# With the class archive a node starts sooner. It takes about three minutes to make, and is optional.
RUN /opt/holdfast/make-class-archive.sh || true
# A new volume belongs to the user of the node. deploy/compose.yaml has one at /init.
RUN mkdir -p /data /init && chown 10001:10001 /data /init
USER 10001:10001
WORKDIR /data
VOLUME /data
ENV HOLDFAST_NODE_DATA_DIR=/data \
    HOLDFAST_LISTEN_HOST=0.0.0.0
EXPOSE 7400 7401 7402 7403
STOPSIGNAL SIGTERM
# Without the node's options for Java, which can reserve a large heap or open the port of an agent.
HEALTHCHECK --interval=15s --timeout=15s --start-period=120s --retries=3 \
    CMD unset HOLDFAST_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; /opt/holdfast/holdfast node ready || exit 1
ENTRYPOINT ["/opt/holdfast/holdfast"]
CMD ["server"]
