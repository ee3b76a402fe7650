// Package requirements lists the product's requirements and the promises of the guarantees and the threat model in
// docs/reference, each with the tests that check it. The package contains only tests. They fail if a requirement or a
// promise has no check, or names a check that does not exist.
package requirements
