ARG RELEASE=trixie
FROM coordkit-stand-in/debian:$RELEASE
# The official image does not have Debian's configuration.
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends mariadb-server \
    && rm -rf /var/lib/apt/lists/* /var/lib/mysql /etc/mysql/mariadb.conf.d/*-server.cnf \
    && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld
COPY docker-entrypoint.sh /
ARG VERSION
RUN mariadbd --version | grep "[ =]$VERSION\b"
ARG RELEASE
LABEL io.coordkit.stand-in="Debian $RELEASE"
EXPOSE 3306
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["mariadbd"]
