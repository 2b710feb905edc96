FROM coordkit-stand-in/debian:trixie
# From sid, because no Debian release contains MySQL. A mirror may have expired package lists, so their date is not checked.
RUN sed "s/ trixie / sid /" /etc/apt/sources.list >/etc/apt/sources.list.d/sid.list \
    && apt-get -o Acquire::Check-Valid-Until=false update -qq \
    && apt-get install -y -qq --no-install-recommends -t sid mysql-server-core \
    && rm -rf /var/lib/apt/lists/* \
    && { getent passwd mysql >/dev/null || useradd --system --user-group --home-dir /nonexistent mysql; } \
    && rm -rf /var/lib/mysql \
    && install -d -o mysql -g mysql /var/lib/mysql /var/lib/mysql-files /var/run/mysqld
COPY docker-entrypoint.sh /
ARG VERSION
RUN mysqld --version | grep "[ =]$VERSION\b"
LABEL io.coordkit.stand-in="Debian sid"
EXPOSE 3306
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["mysqld"]
