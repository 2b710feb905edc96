ARG RELEASE=trixie
FROM coordkit-stand-in/debian:$RELEASE
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends etcd-server \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir -p /var/etcd \
    && ln -s /usr/bin/etcd /usr/local/bin/etcd
ARG VERSION
RUN etcd --version | grep "[ =]$VERSION\b"
ARG RELEASE
LABEL io.coordkit.stand-in="Debian $RELEASE"
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]
