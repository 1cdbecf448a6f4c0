# What takes too long for every change: larger searches, many seeds, faults for an hour, and a release without upload.
# Also the files under sample-app/deploy/, which need more programs than a JDK and Maven.
name: Nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: searches
            options: -pl plugin -Pexhaustive -Dtest=FencingSearchTest,WriterListSearchTest,AttemptSearchTest,FeedSimulationTest -Dholdfast.feed.seeds=20000
          - name: take-overs
            options: -pl dev/integration-tests -Dtest=*TakeOverTest,KilledClaimersTest,DifferentClocksTest,StoppedProcessTest -Dholdfast.test.repetitions=100
          - name: random histories
            options: -pl dev/integration-tests -Dtest=RandomHistoriesTest -Dholdfast.test.seeds=100
          - name: histories of the peer
            options: -pl modules/cli -Dtest=PeerHistoriesTest -Dholdfast.test.seeds=200
          - name: replicas
            options: -pl dev/integration-tests -Pexhaustive -Dtest=LostReplicasTest,ThreeReplicasTest,RaisedReplicationTest,ManyStreamsMoveTest,StoppedProcessTest,ManyWritersTest,StartFailuresTest,MovedCassandraTest,CutOffClaimsTest,SharedStreamsTest,RolloutTest,StandInsTest,RemoteReplicasTest,GuardrailsTest
          - name: larger amounts
            options: -pl dev/integration-tests -Pexhaustive -Dtest=CombinationsTest,ClusterEventStoreTest,LiveEventsTest,RebalancingTest,ConnectionCutTest,SnapshotStoreTest,ErasedKeyFilesTest,KeptDeletionsExpiryTest,TestCassandraEndTest,OpenRowsTest
          - name: backup and restore
            options: -pl modules/cli -Pexhaustive -Dtest=RunbookTest,RestoreInPlaceTest,KeptDeletionsTest,ProceduresTest,LargeImportTest,ReplicatedSnapshotsTest,PaxosPurgingTest
          - name: embedded Cassandra
            options: -pl modules/embedded-cassandra -Pexhaustive
          - name: checker
            options: -pl dev/chaos-testing -Dtest=CheckerPropertyTest,LinearizabilityTest -Dholdfast.test.histories=2000
          - name: application
            options: -pl sample-app -Pexhaustive -Dtest=ServeTest,SlowReadersTest,FailoverTest,CloudEventImportTest,GarbageTest,LocalesTest
          - name: pauses
            options: -pl dev/integration-tests -Dtest=PausedNodeTest -Dholdfast.test.repetitions=6
          - name: upgrades
            options: -pl modules/cli -Pexhaustive -Dtest=RollingUpgradeTest,EarlierReleasesTest,SchemaVersionTest
          - name: contracts of earlier releases
            options: -pl dev/integration-tests -Pexhaustive -Dtest=FormerContractsTest
          - name: HTTP tests of earlier releases
            options: -pl sample-app -Pexhaustive -Dtest=FormerHttpSuitesTest
          - name: retired benchmarks
            options: -pl dev/benchmarks -Pexhaustive -Dtest=ReleasedCommandsTest
          - name: Spring Boot 4
            options: -pl dev/integration-tests -Pspring-boot-4 -Dtest=SpringBootShutdownTest
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Some tests build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B -ntp verify -am ${{ matrix.options }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-reports ${{ matrix.name }}
          path: |
            **/target/surefire-reports/
            **/target/released-suites/*/output.log

  # Versions that the build does not test: see docs/upgrading.md.
  versions:
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Java 21
            options: -Djvm=$JAVA_HOME_21_X64/bin/java
          - name: Java 25
            options: -Djvm=$JAVA_HOME_25_X64/bin/java
          - name: Pekko 1.6
            options: -Dpekko.version=1.6.0
          - name: Cassandra 4.1
            options: -Dcassandra.version=4.1.10
          - name: Cassandra 4.1, on Java 11
            options: -Dcassandra.version=4.1.10 -Dholdfast.cassandra.java-home=$JAVA_HOME_11_X64
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          # The last one runs Maven, and Cassandra unless an option names another.
          java-version: |
            11
            21
            25
            17
          cache: maven
      - run: >
          HOLDFAST_CASSANDRA_JAVA_HOME=$JAVA_HOME mvn -B -ntp verify -pl dev/integration-tests -am
          -Dtest=ClusterEventStoreTest,JournalProtocolTest,PersistentActorTakeOverTest,DurableStateTest
          -Dholdfast.test.cassandra=embedded ${{ matrix.options }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-reports ${{ matrix.name }}
          path: '**/target/surefire-reports/'

  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # Other seeds each night.
      - run: ./chaos run --minutes 15 --seeds "$((GITHUB_RUN_NUMBER * 4))-$((GITHUB_RUN_NUMBER * 4 + 3))"
      - run: ./chaos run --minutes 10 --applications 2 --faults pauses --clients 12 --output dev/chaos-testing/target/runs/pauses
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: chaos
          path: dev/chaos-testing/target/runs/

  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./release --dry-run

  deploy:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          environment-name: deploy
          create-args: -c conda-forge docker-compose etcd kubernetes-client kubernetes-server
      - run: micromamba run -n deploy sample-app/deploy/check
