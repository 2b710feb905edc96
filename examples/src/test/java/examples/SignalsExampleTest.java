package examples;

class SignalsExampleTest extends SignalsExample {}
