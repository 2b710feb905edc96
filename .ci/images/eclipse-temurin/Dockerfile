FROM coordkit-stand-in/debian:trixie
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends openjdk-25-jre-headless \
    && rm -rf /var/lib/apt/lists/*
ARG VERSION
RUN java --version | grep "[ =]$VERSION\b"
LABEL io.coordkit.stand-in="Debian trixie"
CMD ["java", "-version"]
