// Package nodetest helps tests that run nodes in real time. The import policy keeps it out of the product.
package nodetest
