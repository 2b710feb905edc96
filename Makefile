# Needs JDK 25 or later, git and a network. Everything else is downloaded.
MVN := ./mvnw -B

.PHONY: help demo compose-demo check lint test test-all test-extended test-platforms test-jitter compatibility conformance conformance-table soak faults coverage mutations bench coordctl format settings docs docs-test javadoc release

help: ## show all targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-19s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## run the order-checkout sample without external servers, and kill a service in the middle
	samples/checkout --kill-inventory
	samples/checkout --kill-inventory --tx=2pc

compose-demo: ## run the sample in containers, with MySQL, Redis and etcd
	scripts/compose-demo

check: ## lint the changed modules, and run the quick tests that need no server; MODULE=lock-redis checks one module
	scripts/check $(MODULE)

lint: ## check the format, warnings, null safety and versions; MODULE=lock-redis checks one module
	scripts/build-for-tests --lint $(foreach name,$(MODULE),$(or $(wildcard $(name)),:$(name)))

test: ## test every rule of the core on real servers, and run the other modules' quick tests; MODULE=lock-redis runs all tests of one module
	@scripts/with-progress 'echo "installing the servers"' scripts/install-test-servers $(if $(MODULE),,--core)
	scripts/run-tests $(if $(MODULE),$(MODULE) '-Dtest.groups=!compatibility')
	$(if $(MODULE),,scripts/check-rules)

test-all: ## run make test, make test-extended and make test-platforms
	$(MAKE) test MODULE=
	$(MAKE) test-extended
	$(MAKE) test-platforms

# These modules run for many minutes. If more of them start in a quiet moment, they slow each other down beyond their time limits.
test-extended: ## run the long tests, the extras on real servers, and the tests with a browser or a proxy
	scripts/install-test-servers
	MODULES_AT_ONCE=$(or $(MODULES_AT_ONCE),3) scripts/run-tests -Pextended

test-jitter: ## run the changed test classes five times with seeded delays, to find races; TESTS=EtcdLatePutTest names the classes
	scripts/install-test-servers
	scripts/test-jitter $(TESTS)

compatibility: ## run the last release's examples and quick starts, open the data of all releases, and run beside the last one and other libraries
	scripts/released-jars
	scripts/install-test-servers
	scripts/run-tests -Pcompatibility

test-platforms: ## repeat rules on further servers, clients and frameworks, and with the oldest client libraries
	scripts/install-test-servers
	scripts/run-tests -Pplatforms
	scripts/test-oldest-clients

conformance: ## run all contracts on servers in containers, or on local ones without Docker; BACKEND=lock-etcd checks one backend, and BACKEND=facade runs the bank test; VERSIONS=oldest chooses the oldest servers; CONFORMANCE=--short leaves out repetitions
	scripts/conformance $(CONFORMANCE)

conformance-table: ## write the table of coord-testkit/CONFORMANCE.md from the results of full runs with VERSIONS=newest and VERSIONS=oldest
	$(MVN) -q -pl coord-testkit -am compile
	java -cp coord-testkit/target/classes io.coordkit.testkit.ConformancePage

# At full size, one module keeps two processors busy. Beside others, its tests exceed their time limits.
soak: MODULES_AT_ONCE ?= $(shell echo $$((($$(getconf _NPROCESSORS_ONLN) + 2) / 3)))
soak: export PATH := $(PATH):/opt/gradle/bin
soak: ## run everything at full size and with new seeds, then make faults and make conformance; SOAK='id-segment -Dcoordkit.soak.ids=1000000' runs only one module; FAULTS=PT1M shortens the tests under faults
	scripts/released-jars
	scripts/install-test-servers --soak
	MODULES_AT_ONCE=$(MODULES_AT_ONCE) scripts/run-tests $(SOAK) -Pall-suites -Psoak -Dcoordkit.full=true \
		$(if $(FAULTS),-Dcoordkit.soak.faults=$(FAULTS))
	$(if $(SOAK),,scripts/run-tests coord-spring-boot-starter -Dboot=4.1)
	$(if $(SOAK),,scripts/test-oldest-clients)
	$(if $(SOAK),,$(MAKE) compatibility)
	$(if $(SOAK),,$(MAKE) faults FAULTS=$(or $(FAULTS),PT10M))
	$(if $(SOAK),,$(MAKE) conformance)
	$(if $(SOAK),,$(MAKE) conformance BACKEND=facade ROUNDS=4 SEED=$$(date +%s))

faults: ## test locks and their peers under faults, repeatedly for FAULTS=PT10M per lock, and print the table of docs/contributors/guarantees.md; SERVERS=containers uses containers
	scripts/install-test-servers
	rm -f */target/lock-faults.md */*/target/lock-faults.md
	scripts/run-tests -Pfaults -Dtest.forks=2 -Dcoordkit.full=true -Dcoordkit.soak.faults=$(or $(FAULTS),PT0S) \
		$(if $(SERVERS),-Dcoordkit.servers=$(SERVERS)) $(if $(filter containers,$(SERVERS)),-Dtest.excludedGroups=)
	scripts/fault-table

coverage: ## run the tests with JaCoCo, and write one report to target/coverage; MODULE=lock-redis measures one module
	scripts/released-jars
	scripts/install-test-servers
	scripts/coverage $(MODULE)

mutations: ## plant mistakes in the core classes with PIT, and count those that the tests detect; SUBJECT=locks runs one subject
	scripts/mutations $(SUBJECT)

bench: ## measure the rows of the README; BENCH=regex selects other benchmarks
	scripts/install-test-servers
	$(MVN) -q -Dmaven.test.skip=true -Ptests -pl 'benchmarks,!coord-bom' -am compile org.codehaus.mojo:exec-maven-plugin:3.8.1:exec -Dbench='$(or $(BENCH),ReadmeTable)'

coordctl: ## build tools/coordctl/target/coordctl.zip, the command for operators; see docs/production/coordctl.md
	$(MVN) -q -Dmaven.test.skip=true -pl tools/coordctl -am package
	@echo "Unpack tools/coordctl/target/coordctl.zip, and run coordctl/bin/coordctl --help"

docs: javadoc ## build the manual as a site in target/site, with search and the Javadoc; needs Material for MkDocs
	scripts/site/build

docs-test: ## test the search and the pictures of the built site in Chromium; run make docs first
	scripts/site/test

javadoc: ## write the API reference of all library modules to target/reports/apidocs
	$(MVN) -q -Dmaven.test.skip=true -pl '!samples,!tools/coordctl' package javadoc:aggregate

release: ## stage a signed release for Maven Central in target/release; docs/contributors/release.md has the parameters
	scripts/release target/release

settings: ## write the tables of docs/reference/settings.md and Spring's metadata from the declared settings
	$(MVN) -q -pl coord-api -am compile
	java -cp coord-api/target/classes integrations/coord-spring/src/test/java/io/coordkit/spring/SettingsPage.java

format: ## format all sources and poms
	$(MVN) -q -pl '!coord-bom' com.diffplug.spotless:spotless-maven-plugin:3.12.0:apply
