geoIP:
  countryHeader: x-country
  asnHeader: x-asn
