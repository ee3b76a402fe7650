// Command requirements writes docs/requirements.md: what the runbook promises an operator, row
// by row, with the test that shows it and that test's own words. 'make generate' runs it; its
// test fails if a row names a test that is not there, or says nothing.
package main

//go:generate go run . ../../../docs/requirements.md
