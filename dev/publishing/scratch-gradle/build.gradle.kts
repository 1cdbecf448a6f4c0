// A project of a user, in Kotlin: ./release builds it with the staged artifacts if Gradle is installed.
plugins {
  kotlin("jvm") version "2.5.0"
}

repositories {
  mavenCentral()
}

dependencies {
  implementation(platform("io.holdfast:holdfast-bom:0.1.0-SNAPSHOT"))
  implementation("io.holdfast:holdfast-plugin")
  implementation("com.fasterxml.jackson.module:jackson-module-kotlin:2.21.9") // for data classes
  implementation("org.jetbrains.kotlinx:kotlinx-coroutines-core:1.11.0") // for await()

  testImplementation("io.holdfast:holdfast-testkit")
  testImplementation("org.junit.jupiter:junit-jupiter:5.14.5")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher:1.14.4")
}

tasks.test {
  useJUnitPlatform()
}
