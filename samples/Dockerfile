# The programs of the sample. Run samples/launch first, which compiles them. The first argument is the program's class.
FROM eclipse-temurin:25-jre
WORKDIR /coordkit
COPY target/lib lib
COPY target/classes classes
COPY data data
# The files may be readable only for their owner.
RUN chmod -R a+rX .
USER nobody
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", \
    "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
    "-cp", "classes:lib/*", "-Dcoordkit.samples.home=/coordkit"]
