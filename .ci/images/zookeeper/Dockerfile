ARG RELEASE=trixie
FROM coordkit-stand-in/debian:$RELEASE
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends zookeeper default-jre-headless \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir -p /conf /data /datalog
COPY docker-entrypoint.sh /
COPY zkServer.sh /usr/local/bin/
ARG VERSION
RUN java -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.version.VersionInfoMain | grep "[ =]$VERSION\b"
ARG RELEASE
LABEL io.coordkit.stand-in="Debian $RELEASE"
EXPOSE 2181 2888 3888
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
