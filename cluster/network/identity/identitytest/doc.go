// Package identitytest helps tests that create many clusters. The import policy keeps it out of
// the product.
package identitytest
