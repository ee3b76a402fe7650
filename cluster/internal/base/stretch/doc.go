// Package stretch lengthens the timeouts of a node that cannot count progress, such as those of elections and leases.
// It has no effect in the product. Tests whose nodes share a busy machine set the factor through package nodetest.
package stretch
