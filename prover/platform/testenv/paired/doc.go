// Package paired lets a Go test report times to cmd/tools/measure, the tool behind 'make measure'. Only tests and that
// tool import it.
//
// A measurement is a test named TestMeasureXxx that begins with [Only]. It records samples and asserts nothing about
// them, because times depend on the machine. The tool computes medians and intervals, and judges them. It may run the
// test several times to get more samples. The test still fails if the work that it times goes wrong.
//
// Every recorded name needs a figure in the tool's catalog, cmd/tools/measure/catalog_tests.go.
package paired
