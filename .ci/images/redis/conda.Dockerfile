FROM coordkit-stand-in/debian:trixie
COPY server /opt/server
# The package and its program have the same name: redis-server or valkey-server.
ARG PACKAGE
ENV SERVER=$PACKAGE PATH=$PATH:/opt/server/bin
ARG VERSION
RUN "$SERVER" --version | grep "[ =]$VERSION\b"
LABEL io.coordkit.stand-in="conda-forge"
COPY docker-entrypoint.sh /
WORKDIR /data
EXPOSE 6379
ENTRYPOINT ["/docker-entrypoint.sh"]
