link: https://github.com/mqttjs/MQTT.js/pull/1650
summary: The client does not subscribe again if the broker has lost its persistent session.
package: mqtt
affected: 5.0.0
fixed: 5.0.1
registry: npm
publishedBefore: 2023-08-02
signature:
  types: [unavailable, partly-unavailable]
