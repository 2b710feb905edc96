FROM coordkit-stand-in/debian:trixie
RUN useradd --system --user-group --home-dir /nonexistent mysql \
    && install -d -o mysql -g mysql /var/lib/mysql
COPY server /opt/server
ENV PATH=$PATH:/opt/server/bin
ARG VERSION
RUN mysqld --version | grep "[ =]$VERSION\b"
COPY docker-entrypoint.sh /
LABEL io.coordkit.stand-in="conda-forge"
EXPOSE 3306
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["mysqld"]
