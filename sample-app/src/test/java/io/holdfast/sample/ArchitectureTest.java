// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The rules between the packages of the sample application. */
@AnalyzeClasses(packages = "io.holdfast.sample", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule NO_CYCLES = slices().matching("io.holdfast.(**)").should().beFreeOfCycles();

  /** The domain can be read on its own. */
  @ArchTest
  static final ArchRule ORDERS_NEED_NO_OTHER_PACKAGE_OF_THE_APPLICATION =
      classes()
          .that()
          .resideInAPackage("io.holdfast.sample.orders")
          .should()
          .onlyDependOnClassesThat(
              resideInAPackage("io.holdfast.sample.orders")
                  .or(resideOutsideOfPackage("io.holdfast.sample..")));

  @ArchTest
  static final ArchRule NOTHING_INTERNAL_OF_HOLDFAST_IS_USED =
      noClasses().should().dependOnClassesThat().resideInAPackage("io.holdfast.internal..");
}
