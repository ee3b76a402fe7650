// Command requirements writes docs/requirements.md, which lists each requirement of the product
// with the tests that check it. 'make generate' runs the command. Its test fails if a requirement
// has no test, or names a test that does not exist.
package main

//go:generate go run . ../../../docs/requirements.md
