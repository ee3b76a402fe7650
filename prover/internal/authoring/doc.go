// Package authoring records how an author has used an air.Builder: the source line of each call, and the facts
// that the finished table no longer shows. Package p3 reads these notes to find mistakes and to explain errors.
// They are no part of a table, so no digest depends on them.
package authoring
