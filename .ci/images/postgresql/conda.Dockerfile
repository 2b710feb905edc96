FROM coordkit-stand-in/debian:trixie
# Like the official image, this one has an English collation.
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends locales \
    && localedef -i en_US -c -f UTF-8 -A /usr/share/locale/locale.alias en_US.UTF-8 \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --user-group --home-dir /var/lib/postgresql postgres \
    && install -d -o postgres -g postgres /var/lib/postgresql
COPY server /opt/server
ARG VERSION
ENV LANG=en_US.utf8 PG_MAJOR=$VERSION PATH=$PATH:/opt/server/bin
RUN postgres --version | grep "[ =]$VERSION\b"
COPY docker-entrypoint.sh /
LABEL io.coordkit.stand-in="conda-forge"
EXPOSE 5432
STOPSIGNAL SIGINT
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["postgres"]
