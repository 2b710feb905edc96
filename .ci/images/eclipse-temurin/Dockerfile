FROM coordkit-stand-in/debian:trixie
# From sid, because trixie has no Java 17. A mirror may have expired package lists, so their date is not checked.
RUN sed "s/ trixie / sid /" /etc/apt/sources.list >/etc/apt/sources.list.d/sid.list \
    && apt-get -o Acquire::Check-Valid-Until=false update -qq \
    && apt-get install -y -qq --no-install-recommends -t sid openjdk-17-jre-headless \
    && rm -rf /var/lib/apt/lists/*
ARG VERSION
RUN java --version | grep "[ =]$VERSION\b"
LABEL io.coordkit.stand-in="Debian sid"
CMD ["java", "-version"]
