"""Events in the life of clusters. Each scenario returns its results."""
