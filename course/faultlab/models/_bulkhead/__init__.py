"""The parts of `faultlab.models.bulkhead` that its panel and its checks share."""
