// Package quantile computes the quantiles that reports, forecasts and gates show.
package quantile
